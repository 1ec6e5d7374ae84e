/// Keeps groups, their members and their offsets within the node's budget.
@NullMarked
package io.millrace.coordination.group.budget;

import org.jspecify.annotations.NullMarked;
