/// Observes the other clusters of a link: its source, its mirrors, and competing primaries.
@NullMarked
package io.millrace.linking.peer;

import org.jspecify.annotations.NullMarked;
