/// Chooses the store that a node's settings name.
@NullMarked
package io.millrace.tiering.store.open;

import org.jspecify.annotations.NullMarked;
