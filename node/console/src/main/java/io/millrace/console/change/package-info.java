/// Changes that visitors make: shown first, then done once, with the visitor's own rights.
@NullMarked
package io.millrace.console.change;

import org.jspecify.annotations.NullMarked;
