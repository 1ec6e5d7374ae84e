/// Situations that random runs seldom come by, played on purpose: each goes as it must, and goes
/// wrong with the bug that is planted for it ([io.millrace.simulation.mutant]).
@NullMarked
package io.millrace.simulation.scene;

import org.jspecify.annotations.NullMarked;
