/// Values of records as people read them: JSON, text, hex, Avro, Protobuf.
///
/// Everything with fields becomes JSON first, so that formatting, masking and searching know one
/// form. Nothing of a record is trusted: what cannot be read as it claims is shown as text or hex.
@NullMarked
package io.millrace.admin.records.value;

import org.jspecify.annotations.NullMarked;
