/// `millrace log`: segments, indexes and checkpoints of a stopped node, printed.
@NullMarked
package io.millrace.cli.log;

import org.jspecify.annotations.NullMarked;
