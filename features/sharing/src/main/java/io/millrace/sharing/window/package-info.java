/// The delivery state of one share-partition: a state machine over offset ranges, without I/O.
@NullMarked
package io.millrace.sharing.window;

import org.jspecify.annotations.NullMarked;
