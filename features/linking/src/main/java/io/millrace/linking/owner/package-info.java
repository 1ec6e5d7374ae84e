/// Records whether a group belongs to a link or to this cluster's clients.
@NullMarked
package io.millrace.linking.owner;

import org.jspecify.annotations.NullMarked;
