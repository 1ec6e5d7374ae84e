/// The launcher, the container image and the Helm chart. Containers are local processes in Linux
/// namespaces, so these tests need neither a container engine nor an image registry.
@NullMarked
package io.millrace.acceptance.deploy;

import org.jspecify.annotations.NullMarked;
