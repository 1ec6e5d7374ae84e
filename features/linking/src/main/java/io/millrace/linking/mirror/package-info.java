/// The data path: fetches from a source cluster into the partitions that this broker leads.
@NullMarked
package io.millrace.linking.mirror;

import org.jspecify.annotations.NullMarked;
