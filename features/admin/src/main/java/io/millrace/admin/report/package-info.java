/// State that only an individual broker has. These records are schemas of the management API:
/// fields may be added, but never renamed or removed.
@NullMarked
package io.millrace.admin.report;

import org.jspecify.annotations.NullMarked;
