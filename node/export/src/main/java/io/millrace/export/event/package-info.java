/// A line of a node's log as others take it: the event, and its form in the Elastic Common Schema.
@NullMarked
package io.millrace.export.event;

import org.jspecify.annotations.NullMarked;
