/**
 * The pipeline that every request enters: it decides whether the member serves the request, and passes it to the step
 * that its row in {@code RequestType} names. Start at {@code RequestPipeline}.
 *
 * <p>{@code Admission}, {@code CatchUp} and {@code FeatureGate} refuse or delay a request. {@code Handlers} executes
 * what does not go through the log. The steps themselves are in {@code auth}, {@code read}, {@code write} and {@code
 * lease}, and the envelopes in {@code queue}. {@code WatchRequests} is here because {@code watch} knows no envelopes.
 */
package io.stele.node.request;
