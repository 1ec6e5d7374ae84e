/// Reports on certificates, revokes them, and closes the connections of removed credentials.
@NullMarked
package io.millrace.management.credential;

import org.jspecify.annotations.NullMarked;
