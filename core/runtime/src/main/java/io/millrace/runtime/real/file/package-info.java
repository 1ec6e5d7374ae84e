/// The machine's files.
///
/// Reads and writes are positional. Appends go by `pwrite` from direct memory, never through a
/// mapping (five times the CPU). Any number of files share the process' [Descriptors].
///
/// **Cold pages.** `sendfile` from a page that is not cached blocks the loop and with it all its
/// connections. A slice that its owner marks as recent is sent at once, and so is one that was
/// appended through the same handle a moment ago. Any other is probed ([RawFile]). A slice that is
/// not resident is read by a small pool ([ColdReads]) and sent when that is done; the answers
/// behind it wait, so the order stays. A consumer that reads on finds its next slices loaded
/// ([ReadAhead]).
@NullMarked
package io.millrace.runtime.real.file;

import org.jspecify.annotations.NullMarked;
