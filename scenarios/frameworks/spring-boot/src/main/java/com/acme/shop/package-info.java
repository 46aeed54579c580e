/**
 * A typical Spring Boot application, with Reknit's annotations on a controller, on beans and on a private method. Its
 * JDBC driver has no annotations. {@link com.acme.shop.Trouble} injects the failures that the tests request. Start
 * reading at {@link com.acme.shop.OrderController}.
 */
@NullMarked
package com.acme.shop;

import org.jspecify.annotations.NullMarked;
