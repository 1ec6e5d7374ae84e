package io.millrace.management.team;

import io.millrace.admin.acl.AclWords;
import io.millrace.admin.recovery.BackupItem.Acl;
import io.millrace.admin.recovery.BackupItem.Quota;
import io.millrace.admin.team.TeamOperations;
import io.millrace.admin.team.TeamOperations.OwnAccess;
import io.millrace.spi.management.OperationContext;
import io.millrace.spi.management.OperationRegistry;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.image.MetadataImage;

/// Serves `own-access`.
public record OwnAccessHandler(Supplier<MetadataImage> image) {

  public void register(OperationRegistry registry) {
    registry.read(
        TeamOperations.OWN_ACCESS, (context, _) -> CompletableFuture.completedFuture(of(context)));
  }

  private OwnAccess of(OperationContext context) {
    KafkaPrincipal user = context.caller().principal();
    String principal = user.getPrincipalType() + ":" + user.getName();
    MetadataImage current = image.get();
    return new OwnAccess(
        principal,
        Acl.all(current).stream()
            .filter(acl -> acl.principal().equals(principal) || isSharedWith(context, acl))
            .toList(),
        Quota.all(current).stream().filter(quota -> appliesTo(user.getName(), quota)).toList());
  }

  /// A denial for all users would name the resources of other teams.
  private static boolean isSharedWith(OperationContext context, Acl acl) {
    String name = acl.resource() + (acl.patternType() == PatternType.PREFIXED ? "*" : "");
    return acl.principal().equals(AclWords.EVERYBODY) && context.sees(acl.resourceType(), name);
  }

  /// A client id without this user may be that of another team.
  private static boolean appliesTo(String user, Quota quota) {
    return quota.entity().contains(new Quota.Entity(ClientQuotaEntity.USER, user))
        || quota.entity().stream()
            .allMatch(part -> part.name() == null && !part.type().equals(ClientQuotaEntity.IP));
  }
}
