/// What teams that share a cluster need: the limits of their prefixes, and a view of their own
/// rights. Control plane.
@NullMarked
package io.millrace.admin.team;

import org.jspecify.annotations.NullMarked;
