/** A web application that is deployed in Tomcat. Start reading at {@link com.acme.webapp.ShopServlet}. */
@NullMarked
package com.acme.webapp;

import org.jspecify.annotations.NullMarked;
