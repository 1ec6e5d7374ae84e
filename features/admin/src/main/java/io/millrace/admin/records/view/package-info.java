/// Records as the pages show them: each part in its form, without what is masked.
@NullMarked
package io.millrace.admin.records.view;

import org.jspecify.annotations.NullMarked;
