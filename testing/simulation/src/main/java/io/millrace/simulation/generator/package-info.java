/// Generates a program from a seed and a scenario.
@NullMarked
package io.millrace.simulation.generator;

import org.jspecify.annotations.NullMarked;
