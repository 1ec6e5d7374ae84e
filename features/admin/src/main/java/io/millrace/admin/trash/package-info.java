/// The management operations of the trash.
@NullMarked
package io.millrace.admin.trash;

import org.jspecify.annotations.NullMarked;
