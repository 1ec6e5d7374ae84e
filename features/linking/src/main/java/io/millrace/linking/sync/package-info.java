/// Copies topics, settings, group offsets, ACLs and quotas from a source cluster.
@NullMarked
package io.millrace.linking.sync;

import org.jspecify.annotations.NullMarked;
