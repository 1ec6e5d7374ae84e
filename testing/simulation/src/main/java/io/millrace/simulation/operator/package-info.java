/// The operator of a program: its commands, its monitoring, and the remedies that it applies.
@NullMarked
package io.millrace.simulation.operator;

import org.jspecify.annotations.NullMarked;
