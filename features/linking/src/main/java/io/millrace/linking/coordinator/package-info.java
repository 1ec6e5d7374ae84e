/// Moves each link towards its stored state.
@NullMarked
package io.millrace.linking.coordinator;

import org.jspecify.annotations.NullMarked;
