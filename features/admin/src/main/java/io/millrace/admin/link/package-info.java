/// The management operations of cluster links, with their requests and responses.
@NullMarked
package io.millrace.admin.link;

import org.jspecify.annotations.NullMarked;
