/// One HTML page with plots that holds all it needs: no script, no picture and no font comes from
/// elsewhere. `millrace bench --html` and `millrace demo --html` write theirs with it.
///
/// Text becomes [io.millrace.admin.plot.Html] only through an escape, and a page takes nothing
/// else.
@NullMarked
package io.millrace.admin.plot;

import org.jspecify.annotations.NullMarked;
