/// The closed cut: offsets at which a mirror's logs can end without splitting a transaction. A
/// deterministic state machine without I/O; start at [ClosedCut].
@NullMarked
package io.millrace.linking.cut;

import org.jspecify.annotations.NullMarked;
