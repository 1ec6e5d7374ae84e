package io.millrace.server.api.controller;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenResponseData;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenResponseData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenResponseData;
import org.apache.kafka.controller.Controller;
import org.apache.kafka.controller.ControllerRequestContext;
import org.apache.kafka.controller.ResultOrError;
import org.apache.kafka.metadata.FinalizedControllerFeatures;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;

/// The methods of a controller that [FakeController] does not serve. A call fails the test.
public abstract class SilentController implements Controller {

  private static AssertionError unexpected() {
    return new AssertionError("the controller was not to be asked for this");
  }

  @Override
  public CompletableFuture<CreateDelegationTokenResponseData> createDelegationToken(
      ControllerRequestContext context, CreateDelegationTokenRequestData request) {
    throw unexpected();
  }

  @Override
  public CompletableFuture<RenewDelegationTokenResponseData> renewDelegationToken(
      ControllerRequestContext context, RenewDelegationTokenRequestData request) {
    throw unexpected();
  }

  @Override
  public CompletableFuture<ExpireDelegationTokenResponseData> expireDelegationToken(
      ControllerRequestContext context, ExpireDelegationTokenRequestData request) {
    throw unexpected();
  }

  @Override
  public CompletableFuture<Map<String, Uuid>> findAllTopicIds(ControllerRequestContext context) {
    throw unexpected();
  }

  @Override
  public CompletableFuture<Map<ConfigResource, ResultOrError<Map<String, String>>>> describeConfigs(
      ControllerRequestContext context, Map<ConfigResource, Collection<String>> resources) {
    throw unexpected();
  }

  @Override
  public CompletableFuture<FinalizedControllerFeatures> finalizedFeatures(
      ControllerRequestContext context) {
    throw unexpected();
  }

  @Override
  public CompletableFuture<Void> waitForReadyBrokers(int minBrokers) {
    throw unexpected();
  }

  @Override
  public CompletableFuture<List<AclCreateResult>> createAcls(
      ControllerRequestContext context, List<AclBinding> aclBindings) {
    throw unexpected();
  }

  @Override
  public CompletableFuture<List<AclDeleteResult>> deleteAcls(
      ControllerRequestContext context, List<AclBindingFilter> aclBindingFilters) {
    throw unexpected();
  }

  @Override
  public void beginShutdown() {}

  @Override
  public void close() {}
}
