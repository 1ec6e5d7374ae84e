/// Groups of consumers: how far behind, and why.
///
/// Programs outside see only commits. A broker sees fetches, too
/// ([io.millrace.console.group.Reasons]).
@NullMarked
package io.millrace.console.group;

import org.jspecify.annotations.NullMarked;
