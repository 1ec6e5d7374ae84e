/// Who may do what, and by which rule; users with passwords, and quotas.
@NullMarked
package io.millrace.console.rights;

import org.jspecify.annotations.NullMarked;
