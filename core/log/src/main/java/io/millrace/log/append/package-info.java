/// Checks of record batches before they are written, and the offsets and epochs that the leader
/// sets in them. They follow Kafka's `LogValidator` and `UnifiedLog.analyzeAndValidateRecords`.
///
/// Data-plane dialect: works in place on the receive buffer, keeps its findings in fields, makes an
/// object a record only to report errors.
@NullMarked
package io.millrace.log.append;

import org.jspecify.annotations.NullMarked;
