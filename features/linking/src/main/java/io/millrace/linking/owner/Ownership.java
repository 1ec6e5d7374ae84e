package io.millrace.linking.owner;

import io.millrace.coordination.group.GroupActivity;
import io.millrace.metadata.table.Codec;
import java.util.List;

/// The owner of a group's offsets in one cluster. The transitions are pure.
///
/// ```
///  LINK    -->  LOCAL    a client consumes the mirror
///  LINK    -->  RESET    a client commits without signs of consuming
///  LINK    -->  MOVING   this cluster becomes the mirror, and the group has not left it yet
///  MOVING  -->  LINK     the group advances at the source, or its members leave
///  MOVING  -->  LOCAL    a share group advances at the source, and its members stay
///  RESET   -->  LOCAL    a client consumes the mirror
///  any     -->  LINK     the group is deleted here
/// ```
///
/// @param assignmentEpoch of a share group when the link took it over. Only members raise it.
public record Ownership(Owner owner, int assignmentEpoch) {
  /// Of a group without a row.
  public static final Ownership INITIAL = new Ownership(Owner.LINK, 1);

  static final Codec<Ownership> CODEC =
      Codec.fields(
          it -> List.of(it.owner, it.assignmentEpoch),
          fields -> new Ownership(Owner.valueOf(fields[0]), Integer.parseInt(fields[1])));

  public enum Owner {
    LINK,
    /// Belongs to the link, but its consumers may still commit here.
    MOVING,
    RESET,
    LOCAL
  }

  public boolean isCopied() {
    return owner == Owner.LINK || owner == Owner.MOVING;
  }

  public Ownership to(Owner next) {
    return new Ownership(next, assignmentEpoch);
  }

  /// @param group with its commits on mirror topics
  /// @param formerPrimary if so, past members are no sign that the mirror was consumed
  public Ownership observe(GroupActivity group, boolean formerPrimary) {
    if (group.protocol().equals(GroupActivity.SHARE)) {
      return switch (owner) {
        case LINK -> group.assignmentEpoch() > assignmentEpoch ? to(Owner.LOCAL) : linked(group);
        case MOVING -> group.members() == 0 ? linked(group) : this;
        case RESET -> this;
        case LOCAL -> group.assignmentEpoch() > INITIAL.assignmentEpoch ? this : INITIAL;
      };
    }
    if (!formerPrimary && !group.protocol().isEmpty()) {
      return to(Owner.LOCAL);
    }
    if (group.commits().isEmpty()) {
      return owner == Owner.MOVING && group.members() > 0 ? this : INITIAL;
    }
    return switch (owner) {
      case LINK, RESET -> to(wasReset(group) ? Owner.RESET : Owner.LOCAL);
      case MOVING, LOCAL -> this;
    };
  }

  /// For a group that was in use before its topics became mirrors.
  ///
  /// @param existsAtSource whether it has offsets at the source
  public Ownership adopt(GroupActivity group, boolean existsAtSource) {
    if (!isCopied()) {
      return this;
    }

    return group.members() > 0 || (!existsAtSource && !group.commits().isEmpty())
        ? to(Owner.MOVING)
        : linked(group);
  }

  /// The protocol does not mark a reset. Consumers are members, or commit a leader epoch.
  public static boolean wasReset(GroupActivity group) {
    return group.members() == 0 && group.commits().stream().anyMatch(it -> it.leaderEpoch() < 0);
  }

  private static Ownership linked(GroupActivity group) {
    return new Ownership(Owner.LINK, Math.max(INITIAL.assignmentEpoch, group.assignmentEpoch()));
  }
}
