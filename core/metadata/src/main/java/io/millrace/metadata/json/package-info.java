/// The shared Jackson instances for plain JSON. The management API has its own dialect.
@NullMarked
package io.millrace.metadata.json;

import org.jspecify.annotations.NullMarked;
