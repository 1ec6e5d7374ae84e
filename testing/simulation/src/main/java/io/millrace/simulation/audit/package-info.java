/// Invariants over single requests and their responses, a class each. The rules over the history of
/// a run are in the package `model`. Nothing here sends, draws randomness or changes anything.
@NullMarked
package io.millrace.simulation.audit;

import org.jspecify.annotations.NullMarked;
