/// Starts, finds and stops other processes of this machine.
@NullMarked
package io.millrace.toolkit.process;

import org.jspecify.annotations.NullMarked;
