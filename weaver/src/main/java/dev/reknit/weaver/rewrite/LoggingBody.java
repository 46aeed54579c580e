package dev.reknit.weaver.rewrite;

/**
 * The variant of a method body that records its changes in an undo log. It exists alongside the plain body.
 *
 * @param name the name of the generated method
 * @param descriptor the undo log, and then the parameters of the method itself
 */
public record LoggingBody(String name, String descriptor) {}
