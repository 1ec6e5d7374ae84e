/// Share sessions, and the execution of ShareFetch and ShareAcknowledge requests.
@NullMarked
package io.millrace.sharing.session;

import org.jspecify.annotations.NullMarked;
