/// Reports on applications: their use of this broker, and their problems.
@NullMarked
package io.millrace.management.clients;

import org.jspecify.annotations.NullMarked;
