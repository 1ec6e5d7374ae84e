/// Connects the module `tiering` to a broker.
@NullMarked
package io.millrace.tiering.feature;

import org.jspecify.annotations.NullMarked;
