/// Accounting of the resources that logs share: free disk space, and heap for producer state.
@NullMarked
package io.millrace.log.budget;

import org.jspecify.annotations.NullMarked;
