/// Client quotas: how much each client may write, read, ask and change, and what it has used.
///
/// The request path asks [io.millrace.network.quota.ClientQuotas] once for each connection what
/// counts for its client, and again when quotas change. After that a request costs one addition to
/// a [io.millrace.network.quota.Usage], or nothing where no quota is set.
///
/// Knows neither requests nor connections.
@NullMarked
package io.millrace.network.quota;

import org.jspecify.annotations.NullMarked;
