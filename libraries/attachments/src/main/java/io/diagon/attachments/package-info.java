/** The optional module that extracts text from files. */
package io.diagon.attachments;
