/// The stored definition and state of a link, and the messages about it.
@NullMarked
package io.millrace.linking.state;

import org.jspecify.annotations.NullMarked;
