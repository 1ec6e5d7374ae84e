/// The handlers of the management operations on links.
@NullMarked
package io.millrace.linking.operation;

import org.jspecify.annotations.NullMarked;
