/// Reads the placement of replicas, and executes the plans of [io.millrace.admin.balance].
@NullMarked
package io.millrace.toolkit.reassign;

import org.jspecify.annotations.NullMarked;
