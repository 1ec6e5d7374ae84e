/// Partition offsets, and plans that delete records or topics.
@NullMarked
package io.millrace.admin.topic;

import org.jspecify.annotations.NullMarked;
