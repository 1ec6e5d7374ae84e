package io.millrace.server.api.controller;

import io.millrace.network.request.Request;
import io.millrace.security.Authorization;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.NotControllerException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData.AclCreationResult;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsResponse;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.jspecify.annotations.Nullable;

/// CreateAcls and DeleteAcls, through the authorizer that keeps the ACLs.
record AclCalls(Authorization authorization) {

  CompletionStage<? extends ApiMessage> create(
      Request request, CreateAclsRequestData body, boolean forwarded) {
    Authorizer authorizer = authorizer(request);
    List<AclBinding> wanted = body.creations().stream().map(CreateAclsRequest::aclBinding).toList();
    List<AclBinding> sound = wanted.stream().filter(acl -> mistake(acl) == null).toList();
    List<? extends CompletableFuture<AclCreateResult>> created =
        sound.isEmpty()
            ? List.of()
            : authorizer.createAcls(request.context(), sound).stream()
                .map(CompletionStage::toCompletableFuture)
                .toList();
    return all(created)
        .thenApply(_ -> {
          List<AclCreationResult> results = new ArrayList<>(wanted.size());
          int next = 0;
          for (AclBinding acl : wanted) {
            ApiException mistake = mistake(acl);
            results.add(
                result(
                    mistake == null
                        ? created.get(next++).resultNow()
                        : new AclCreateResult(mistake)));
          }
          return new CreateAclsResponseData().setResults(results);
        });
  }

  CompletionStage<? extends ApiMessage> delete(
      Request request, DeleteAclsRequestData body, boolean forwarded) {
    Authorizer authorizer = authorizer(request);
    DeleteAclsRequest read = new DeleteAclsRequest.Builder(body).build();
    List<? extends CompletableFuture<AclDeleteResult>> deleted =
        authorizer.deleteAcls(request.context(), read.filters()).stream()
            .map(CompletionStage::toCompletableFuture)
            .toList();
    return all(deleted)
        .thenApply(_ ->
            new DeleteAclsResponseData()
                .setFilterResults(
                    deleted.stream()
                        .map(CompletableFuture::resultNow)
                        .peek(result -> refuseIfDeposed(result.exception().orElse(null)))
                        .map(DeleteAclsResponse::filterResult)
                        .toList()));
  }

  private Authorizer authorizer(Request request) {
    authorization.requireOnCluster(request.caller(), AclOperation.ALTER);
    return authorization
        .plugin()
        .map(Plugin::get)
        .orElseThrow(() -> new SecurityDisabledException("No Authorizer is configured."));
  }

  private static CompletableFuture<Void> all(List<? extends CompletableFuture<?>> results) {
    return CompletableFuture.allOf(results.toArray(CompletableFuture[]::new));
  }

  private static @Nullable ApiException mistake(AclBinding acl) {
    String name = acl.pattern().name();
    if (acl.pattern().resourceType() == ResourceType.CLUSTER
        && !name.equals(Resource.CLUSTER_NAME)) {
      return new InvalidRequestException(
          "The only valid name for the CLUSTER resource is " + Resource.CLUSTER_NAME);
    }
    return name.isEmpty() ? new InvalidRequestException("Invalid empty resource name") : null;
  }

  private static AclCreationResult result(AclCreateResult created) {
    AclCreationResult result = new AclCreationResult();
    created
        .exception()
        .ifPresent(failure -> {
          refuseIfDeposed(failure);
          ApiError error = ApiError.fromThrowable(failure);
          result.setErrorCode(error.error().code()).setErrorMessage(error.message());
        });
    return result;
  }

  /// Kafka's authorizer tells each ACL that this is not the active controller. Clients try again
  /// only where the whole request is told so.
  private static void refuseIfDeposed(@Nullable ApiException failure) {
    if (failure instanceof NotControllerException) {
      throw failure;
    }
  }
}
