package dev.reknit.weaver.rewrite;

/**
 * The variant of a method body that records its changes in an undo log. It exists alongside the plain body.
 *
 * @param name the name of the generated method
 * @param descriptor the descriptor of the generated method, which takes the undo log followed by the original
 *     parameters
 */
public record LoggingBody(String name, String descriptor) {}
