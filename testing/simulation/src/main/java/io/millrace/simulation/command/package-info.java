/// The options and output of `millrace sim`.
@NullMarked
package io.millrace.simulation.command;

import org.jspecify.annotations.NullMarked;
