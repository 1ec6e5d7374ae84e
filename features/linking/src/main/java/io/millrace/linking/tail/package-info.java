/// Saves the records that a mirror must truncate.
@NullMarked
package io.millrace.linking.tail;

import org.jspecify.annotations.NullMarked;
