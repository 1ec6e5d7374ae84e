/// `millrace txn`: what transactions are open, which hang, and how they are ended.
///
/// A transaction hangs where a partition waits for the end of one that its coordinator does not
/// know, or has ended long ago. Nobody ends it any more, and `read_committed` consumers stand still
/// before it.
@NullMarked
package io.millrace.cli.txn;

import org.jspecify.annotations.NullMarked;
