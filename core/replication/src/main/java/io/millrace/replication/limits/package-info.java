/// Settings and quotas of replication: the `replica.*` properties, and the throttles of KIP-73.
@NullMarked
package io.millrace.replication.limits;

import org.jspecify.annotations.NullMarked;
