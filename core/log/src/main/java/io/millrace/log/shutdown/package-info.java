/// How the last process that used a log directory ended, and which of its files a start can trust
/// for that reason.
@NullMarked
package io.millrace.log.shutdown;

import org.jspecify.annotations.NullMarked;
