/// `millrace cluster init`: writes the files of a cluster that runs on other hosts.
@NullMarked
package io.millrace.cli.init;

import org.jspecify.annotations.NullMarked;
