/// Keeps transactions whole at a failover: feeds the closed cut from the source and the mirror
/// leaders, stores it, and truncates to it. Runs on the loop `links`. Topics have their local
/// names.
@NullMarked
package io.millrace.linking.atomicity;

import org.jspecify.annotations.NullMarked;
