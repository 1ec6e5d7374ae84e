/// Finding records in a topic: what a search asks for, and how it goes back through all partitions.
///
/// [io.millrace.admin.records.search.Search] reads backwards in steps. Newer records are told
/// first, over all partitions, without holding more of them than were asked for.
@NullMarked
package io.millrace.admin.records.search;

import org.jspecify.annotations.NullMarked;
