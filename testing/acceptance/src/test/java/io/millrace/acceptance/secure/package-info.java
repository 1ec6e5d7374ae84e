/// Clusters whose nodes prove to each other who they are.
@NullMarked
package io.millrace.acceptance.secure;

import org.jspecify.annotations.NullMarked;
