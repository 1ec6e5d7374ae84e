/// `millrace topic`: lists, describes, creates, alters, trims and deletes topics.
@NullMarked
package io.millrace.cli.topic;

import org.jspecify.annotations.NullMarked;
