package io.millrace.admin.plan;

import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.PolicyViolationException;

/// The part that all plans share. Applying a change reviews it again, so a precondition that has
/// failed since the preview, or a new kind of risk, stops it.
///
/// @param refusals the failed preconditions, each with its remedy; consent does not override them
public record Review(List<String> refusals, List<Risk> risks) {
  public static final Review SAFE = new Review(List.of(), List.of());

  /// Begins the message of a change that lacks only consent.
  public static final String NEEDS_CONSENT = "The change requires consent.";

  /// An error message must fit a protocol string.
  private static final int MAX_RISKS_IN_MESSAGE = 10;

  private static final int MAX_RISK_CHARACTERS = 800;

  public static Review of(Risk... risks) {
    return of(List.of(risks));
  }

  public static Review of(List<Risk> risks) {
    return new Review(List.of(), List.copyOf(risks));
  }

  public static Review refused(String reason) {
    return new Review(List.of(reason), List.of());
  }

  public Review and(Review other) {
    return new Review(
        Stream.concat(refusals.stream(), other.refusals.stream()).distinct().toList(),
        Stream.concat(risks.stream(), other.risks.stream()).distinct().toList());
  }

  /// For a caller that may not describe the affected resources.
  public Review withoutDetails() {
    return new Review(
        refusals.isEmpty()
            ? List.of()
            : List.of("A resource that you may not describe prevents the change."),
        risks.stream().map(Risk::withoutDetails).distinct().toList());
  }

  /// The risks that require consent and do not have it.
  ///
  /// @param accept names of [Risk.Kind]
  public List<Risk> unaccepted(Collection<String> accept) {
    List<Risk.Kind> accepted = accept.stream().map(Risk.Kind::parse).toList();
    return risks.stream()
        .filter(risk -> risk.consentRequired() && !accepted.contains(risk.kind()))
        .toList();
  }

  /// The names that a caller must accept.
  public List<String> requiredConsent() {
    return unaccepted(List.of()).stream()
        .map(Risk::kind)
        .distinct()
        .sorted()
        .map(Risk.Kind::toString)
        .toList();
  }

  /// @throws PolicyViolationException if the change is refused, or a risk lacks consent
  public void requireAccepted(Collection<String> accept) {
    List<Risk> unaccepted = unaccepted(accept);
    if (!refusals.isEmpty()) {
      throw new PolicyViolationException(String.join(" ", refusals));
    }
    if (!unaccepted.isEmpty()) {
      throw new PolicyViolationException(
          "%s %s To proceed, repeat it with --accept %s"
              .formatted(
                  NEEDS_CONSENT,
                  unaccepted.stream()
                      .limit(MAX_RISKS_IN_MESSAGE)
                      .map(Risk::describe)
                      .map(text -> text.substring(0, Math.min(text.length(), MAX_RISK_CHARACTERS)))
                      .collect(Collectors.joining(" ")),
                  String.join(",", requiredConsent())));
    }
  }
}
