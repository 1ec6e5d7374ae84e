/// `millrace profile`: clusters under names, so that nobody types addresses and credentials.
@NullMarked
package io.millrace.cli.profile;

import org.jspecify.annotations.NullMarked;
