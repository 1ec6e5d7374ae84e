/// Plans that change the replicas of partitions.
@NullMarked
package io.millrace.admin.replica;

import org.jspecify.annotations.NullMarked;
